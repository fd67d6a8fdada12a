using System.Collections.Concurrent;
using Akka.Actor;

namespace Akka.Smr.Runtime;

/// <summary>Passes <see cref="GroupStatus.PartialTransactions"/> from a region to its replicas on the same node. Thread-safe.</summary>
internal sealed class PartialTransactionReports : IExtension
{
    private readonly ConcurrentDictionary<string, string?> _reports = new(StringComparer.Ordinal);

    /// <summary>The report for a shard's group; null for none.</summary>
    public string? this[string group]
    {
        get => _reports.GetValueOrDefault(group);
        set => _reports[group] = value;
    }

    public static PartialTransactionReports Of(ActorSystem system) => system.WithExtension<PartialTransactionReports, Provider>();

    private sealed class Provider : ExtensionIdProvider<PartialTransactionReports>
    {
        public override PartialTransactionReports CreateExtension(ExtendedActorSystem system) => new();
    }
}
