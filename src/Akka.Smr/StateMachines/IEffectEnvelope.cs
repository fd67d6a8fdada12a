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
    object Wrap(object reply);
}
