using Akka.Smr.Values.Hashes;

namespace Akka.Smr.Tests.Fidelity;

internal static class StateHasherExtensions
{
    public static bool Differs(this StateHasher hasher, in StateHashes logged, object? state, out bool hasOtherTypes) =>
        hasher.Compare(logged, state, out hasOtherTypes) == StateMatch.Different;
}
