using Akka.Smr.Runtime;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Replicas.Effects;

/// <summary>The caller and the target of a call of <c>Effects.Execute</c>. The calls of one pair keep their order.</summary>
/// <param name="Caller">The calling aggregate's id; empty for a replicated actor.</param>
/// <param name="Region">The target's region.</param>
/// <param name="Target">The target's id.</param>
[ExtensionApi]
internal sealed record CallPair(string Caller, string Region, string Target)
{
    /// <summary>Returns the pair of a serialized effect; null if it is no call.</summary>
    public static CallPair? Of(string caller, ReadOnlyMemory<byte> effect) =>
        AggregateCallCodec.TargetOf(effect) is var (region, target) ? new CallPair(caller, region, target) : null;
}
