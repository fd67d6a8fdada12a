using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft.Election;

/// <summary>
/// Proof that an election was won. Only a <see cref="Ballot"/> creates one, and a leader cannot be constructed without one.
/// </summary>
internal sealed class WonBallot
{
    public WonBallot(Ballot ballot)
    {
        if (!ballot.IsWon)
            throw new InvariantException("Cannot become leader: the election was not won.");
    }
}
