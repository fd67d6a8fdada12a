using Akka.Actor;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Store;
using Akka.Smr.Runtime;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Signing;

/// <summary>
/// What this process has voted for and signed under each origin. It lives exactly as long as the <see cref="LedgerProcess.Id"/>, and so
/// outlasts a repair or replacement of the replica. Thread-safe.
/// </summary>
internal sealed class SignerMemory : IExtension
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, (long Round, ByteString Subject, ByteString Root)> _votes = [];
    private readonly Dictionary<string, TreeHead> _signed = [];

    public static SignerMemory Of(ActorSystem system) => PerSystem.Get(system, static _ => new SignerMemory());

    /// <summary>Records a vote. Returns false if the process has voted in a later round, or for other content in this one.</summary>
    public bool TryVote(Head head, ByteString root)
    {
        var vote = (Round: head.Round.Number, Statements.OfRound(head), root);
        lock (_lock)
        {
            // Nothing is signed without an origin.
            if (head.Origin.Length > 0 && _votes.TryGetValue(head.Origin, out var last) && last.Round >= vote.Round && last != vote)
                return false;
            _votes[head.Origin] = vote;
            return true;
        }
    }

    public bool HasVotedAfter(Head head)
    {
        lock (_lock)
            return _votes.GetValueOrDefault(head.Origin).Round > head.Round.Number;
    }

    public TreeHead? SignedUnder(string origin)
    {
        lock (_lock)
            return _signed.GetValueOrDefault(origin);
    }

    public void OnSigning(string origin, TreeHead tree)
    {
        lock (_lock)
            _signed[origin] = tree;
    }
}
