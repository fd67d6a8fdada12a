using Akka.Actor;
using Akka.Actor.Setup;

namespace Akka.Smr.Replicas.Effects;

/// <summary>Lets the test kit lose first answers of effects. Its other faults seldom fall between a call and its result.</summary>
/// <param name="losesAnswer">Called for each first answer. It returns true if the effect is to run again.</param>
internal sealed class LostAnswersSetup(Func<bool> losesAnswer) : Setup
{
    private Func<bool> LosesAnswer => losesAnswer;

    /// <summary>Returns null outside a simulation.</summary>
    public static Func<bool>? Of(ActorSystem system) =>
        system.Settings.Setup.Get<LostAnswersSetup>() is { HasValue: true } setup ? setup.Value.LosesAnswer : null;
}
