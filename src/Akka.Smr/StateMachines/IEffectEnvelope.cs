using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>An effect that wraps the effect of one of a state machine's entities. Workers see only the wrapped message.</summary>
[ExtensionApi]
internal interface IEffectEnvelope
{
    /// <summary>The wrapped message.</summary>
    object Message { get; }

    /// <summary>Returns the call for the worker, given the call for the envelope.</summary>
    EffectCall Open(EffectCall call);

    /// <summary>Returns the command that delivers the worker's reply to the entity.</summary>
    /// <param name="reply">The reply.</param>
    /// <param name="cause">See <see cref="CausedReply.Cause"/>; null for none.</param>
    object Wrap(object reply, GroupPosition? cause);
}

/// <summary>A worker's reply that relies on an entry of another group.</summary>
/// <param name="Reply">The reply.</param>
/// <param name="Cause">The entry. Only a state machine with an <see cref="IEffectEnvelope"/> gets it.</param>
[ExtensionApi]
internal sealed record CausedReply(object Reply, GroupPosition Cause) : ILocalMessage;
