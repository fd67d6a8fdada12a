using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Shared;

namespace Akka.Smr.Hosting.Testing;

/// <summary>The journal in memory that all nodes of a <see cref="HostedCluster"/> share.</summary>
internal sealed class HostedJournal(Config config) : MemoryJournal
{
    public static readonly string TypeName = $"{typeof(HostedJournal).FullName}, {typeof(HostedJournal).Assembly.GetName().Name}";

    private readonly ActorSystem _system = Context.System;

    protected override JournalStorage Storage { get; } = KeptStorage.Of<JournalStorage>(config);

    public override Task ReplayMessagesAsync(
        IActorContext context,
        string persistenceId,
        long fromSequenceNr,
        long toSequenceNr,
        long max,
        Action<IPersistentRepresentation> recoveryCallback) =>
        base.ReplayMessagesAsync(context, persistenceId, fromSequenceNr, toSequenceNr, max, stored =>
            recoveryCallback(stored.WithPayload(ShardingPayloads.Read(_system, stored.Payload))));

    protected override Task<IImmutableList<Exception>> WriteMessagesAsync(
        IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
    {
        var writes = messages.ToList();
        foreach (var written in writes.SelectMany(static write => (IEnumerable<IPersistentRepresentation>)write.Payload))
            ShardingPayloads.OnWriting(_system, written.Payload);
        return base.WriteMessagesAsync(writes, cancellationToken);
    }
}
