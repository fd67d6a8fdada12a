using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Effects;

/// <summary>The calls whose last attempt has failed, in the groups that this node leads. It is not replicated state. Thread-safe.</summary>
[ExtensionApi]
internal sealed class FailingCalls : IExtension
{
    private readonly ConcurrentDictionary<(string Group, WorkId Effect), FailingCall> _calls = [];

    public static FailingCalls Of(ActorSystem system) => PerSystem.Get(system, static _ => new FailingCalls());

    /// <summary>Returns the calls of a group, oldest first.</summary>
    public IEnumerable<FailingCall> In(string group) =>
        _calls.Where(call => call.Key.Group == group).Select(static call => call.Value).OrderBy(static call => call.Effect);

    public void Put(string group, FailingCall call) => _calls[(group, call.Effect)] = call;

    public void Remove(string group, WorkId effect) => _calls.TryRemove((group, effect), out _);
}

/// <summary>A call of <c>Effects.Execute</c> whose last attempt has failed.</summary>
/// <param name="Effect">The call's id.</param>
/// <param name="Pair">Its caller and its target.</param>
/// <param name="CommandType">The name of its command's type.</param>
/// <param name="Attempts">The number of attempts on this leader.</param>
/// <param name="Reason">The text of the last failure.</param>
/// <param name="FailedAt">The time of the last failure.</param>
[ExtensionApi]
internal sealed record FailingCall(WorkId Effect, CallPair Pair, string CommandType, int Attempts, string Reason, DateTimeOffset FailedAt)
{
    /// <summary>The start of every <see cref="Name"/>.</summary>
    public const string Prefix = "call:";

    /// <summary>The name by which an operator discards the call. It changes when its caller is erased or moves to another shard.</summary>
    public string Name => NameOf(Effect);

    public static string NameOf(WorkId effect) => Prefix + effect;
}
