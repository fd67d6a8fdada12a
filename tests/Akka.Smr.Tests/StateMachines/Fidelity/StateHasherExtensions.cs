using Akka.Smr.StateMachines.Fidelity;

namespace Akka.Smr.Tests.StateMachines.Fidelity;

internal static class StateHasherExtensions
{
    public static bool Differs(this StateHasher hasher, in StateHashes logged, object? state, out bool hasOtherTypes) =>
        hasher.Compare(logged, state, out hasOtherTypes) == StateMatch.Different;
}
