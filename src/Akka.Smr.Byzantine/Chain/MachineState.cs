using Google.Protobuf;

namespace Akka.Smr.Byzantine.Chain;

/// <summary>The state of the local state machine after a block's parent, as far as the rules for that block need it.</summary>
/// <param name="Digest">Its digest chain.</param>
/// <param name="Due">The times of its first timers.</param>
/// <param name="Version">Its active version.</param>
/// <param name="RefusalOf">Returns why it cannot run a serialized command, or null.</param>
internal sealed record MachineState(ByteString Digest, IReadOnlyList<long> Due, int Version, Func<ByteString, string?> RefusalOf)
{
    /// <summary>A later version to which a copy of exactly this state was converted; zero for none.</summary>
    public int TriedVersion { get; init; }

    /// <summary>The hash of its state; null for tables.</summary>
    public Wire.StateHash? Hash { get; init; }

    public bool CanRun(int version) => version == Version || version == TriedVersion;
}
