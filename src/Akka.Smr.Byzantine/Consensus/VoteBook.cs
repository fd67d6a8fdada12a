namespace Akka.Smr.Byzantine.Consensus;

/// <summary>
/// Holds each signer's first vote in the rounds near the current one, and their proposals. Its size is bounded whatever peers send. Other
/// rounds matter only through certificates.
/// </summary>
internal sealed class VoteBook(int validators, Action<Vote, Vote> accuse)
{
    private const int PastRounds = 2;
    private const int FutureRounds = 1;

    private readonly Dictionary<(int Round, Phase Phase), List<Vote>> _votes = [];
    private readonly Dictionary<int, Proposal> _proposals = [];
    private readonly bool[] _isAccused = new bool[validators];
    private int _round;

    public int Count => _votes.Values.Sum(static votes => votes.Count) + _proposals.Count;

    public int Signers => _votes.Values.SelectMany(static votes => votes).DistinctBy(static vote => vote.Signer).Count();

    public void MoveTo(int round)
    {
        _round = round;
        foreach (var old in _votes.Keys.Where(key => !Covers(key.Round)).ToList())
        {
            _votes.Remove(old);
            _proposals.Remove(old.Round);
        }
    }

    /// <summary>False if adding the vote would change nothing, so that its signature need not be checked.</summary>
    public bool IsNew(Vote vote) =>
        Covers(vote.Round) && (FirstLike(vote) is not { } first || (first.Value != vote.Value && !_isAccused[vote.Signer]));

    /// <summary>Adds a verified vote, or reports it if it contradicts its signer's first.</summary>
    public void Add(Vote vote)
    {
        if (!IsNew(vote))
            return;
        if (FirstLike(vote) is { } first)
        {
            _isAccused[vote.Signer] = true;
            accuse(first, vote);
        }
        else if (!_votes.TryAdd((vote.Round, vote.Phase), [vote]))
        {
            _votes[(vote.Round, vote.Phase)].Add(vote);
        }
    }

    public void Add(Proposal proposal)
    {
        Add(proposal.Vote);
        if (Covers(proposal.Vote.Round))
            _proposals.TryAdd(proposal.Vote.Round, proposal);
    }

    public Proposal? ProposalOf(int round) => _proposals.GetValueOrDefault(round);

    public Value? Find(Hash? id) => _proposals.Values.FirstOrDefault(proposal => proposal.Value.Id == id)?.Value;

    /// <summary>Returns a quorum for one value or for nil if there is one, otherwise a quorum of any votes, otherwise null.</summary>
    public Certificate? QuorumOf(int round, Phase phase)
    {
        var quorum = Quorums.Of(validators);
        if (!_votes.TryGetValue((round, phase), out var votes) || votes.Count < quorum)
            return null;
        var agreeing = votes.GroupBy(static vote => vote.Value).FirstOrDefault(same => same.Count() >= quorum);
        return new Certificate([.. agreeing ?? votes.AsEnumerable()]);
    }

    private bool Covers(int round) => round >= _round - PastRounds && round <= _round + FutureRounds;

    private Vote? FirstLike(Vote vote) => _votes.GetValueOrDefault((vote.Round, vote.Phase))?.Find(other => other.Signer == vote.Signer);
}
