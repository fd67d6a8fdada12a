using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Store;

/// <summary>The time and log position at which a command or query runs. A command has the same context on every replica.</summary>
/// <param name="Ticks">The group's clock, in units of 100 ns. It never decreases.</param>
/// <param name="Index">The command's unique log index.</param>
/// <param name="Term">The leader's term.</param>
internal readonly record struct CommandContext(long Ticks, long Index, long Term)
{
    /// <summary>Creates the header of a reply.</summary>
    public ResponseHeader Header(long revision) => new() { Revision = revision, RaftTerm = (ulong)Term };
}
