using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>Records the proxies whose group has a member that has quarantined this actor system. Thread-safe.</summary>
internal sealed class QuarantinedProxies : IExtension
{
    private readonly ConcurrentDictionary<string, string> _reasons = new(StringComparer.Ordinal);

    public static QuarantinedProxies Of(ActorSystem system) => PerSystem.Get(system, static _ => new QuarantinedProxies());

    public void Add(string group, Address member) =>
        _reasons.TryAdd(group, $"{member} has quarantined this actor system: the process must be restarted.");

    /// <summary>Returns the cause and the remedy; null if the group's proxy is not affected.</summary>
    public string? ReasonOf(string group) => _reasons.GetValueOrDefault(group);
}
