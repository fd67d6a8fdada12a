using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>The result of an effect whose handler has returned no command. It ends the effect, and reaches no handler.</summary>
[ExtensionApi]
[MayBeDropped]
internal sealed class EffectCompleted : ILocalMessage
{
    private EffectCompleted()
    {
    }

    public static EffectCompleted Instance { get; } = new();
}
