using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Store;

/// <summary>When a command or a query is run: the same on every replica.</summary>
/// <param name="Ticks">The group's clock, in units of 100 ns. It never goes back.</param>
/// <param name="Index">The command's place in the log, which no other has.</param>
/// <param name="Term">The leader's term.</param>
internal readonly record struct CommandContext(long Ticks, long Index, long Term)
{
    /// <summary>What every answer begins with.</summary>
    public ResponseHeader Header(long revision) => new() { Revision = revision, RaftTerm = (ulong)Term };
}
