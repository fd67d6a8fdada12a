namespace Akka.Smr.Byzantine.Consensus;

/// <summary>
/// Decides one height by algorithm 1 of "The latest gossip on BFT consensus" (Buchman, Kwon and Milosevic, 2018), whose lines the comments
/// cite. It has no clock, thread or I/O. The paper assumes that every message reaches all validators if it reaches one. Here each validator
/// instead repeats its own votes, and the two quorums on which its state rests.
/// </summary>
internal sealed class Tendermint
{
    private readonly ICommittee _committee;
    private readonly IValueSource _values;
    private readonly VoteBook _book;
    private readonly HashSet<Phase> _scheduled = [];
    private List<CoreEffect> _effects = [];
    private VoteRecord _state;
    private VoteRecord? _writing;

    // Invariant: only votes from this record are sent or counted. A counted vote could leave in a certificate.
    private VoteRecord _durable;
    private bool _hasUnwrittenVotes;
    private bool _isDecided;

    /// <summary>Starts the committee's height, or resumes it if the last stored record belongs to it.</summary>
    public Tendermint(ICommittee committee, IValueSource values, VoteRecord? stored)
    {
        if (stored?.Height > committee.Height)
            throw new InvalidOperationException($"Cannot vote at height {committee.Height} after voting at height {stored.Height}.");
        (_committee, _values) = (committee, values);
        IsActive = stored?.Height == committee.Height;
        _durable = _state = IsActive ? stored! : new VoteRecord(committee.Height);
        _book = new VoteBook(committee.Count, (first, second) => _effects.Add(new CoreEffect.Accuse(first, second)));
        _book.MoveTo(Round);
        if (_state.Proposal is { } proposal)
            _book.Add(proposal);
        foreach (var vote in _state.Signed.OfType<Vote>())
            _book.Add(vote);
    }

    public int Round => _state.Round;

    /// <summary>
    /// False until this validator, the first proposer or f + 1 validators have something to order. One that is faulty, or has a wrong
    /// clock, thus causes a needless block only in its own turn, and the turn does not come again while the group is idle.
    /// </summary>
    public bool IsActive { get; private set; }

    /// <summary>True if more validators than can be faulty have voted.</summary>
    public bool HasSupport => _book.Signers > Quorums.Faulty(_committee.Count);

    public Hash? ProposedValue => _book.ProposalOf(Round)?.Value.Id;

    public int ValidRound => _state.Valid?.Round ?? -1;

    /// <summary>The number of votes and proposals in memory.</summary>
    public int HeldMessages => _book.Count;

    private Phase Phase => _state.Precommit is not null ? Phase.Precommit : _state.Prevote is not null ? Phase.Prevote : Phase.Propose;

    public IReadOnlyList<CoreEffect> Step(CoreInput input)
    {
        _effects = [];
        if (!_isDecided)
            Handle(input);
        else if (input is CoreInput.Received late)
            CheckForConflict(late);
        if (IsActive && !_isDecided)
            ApplyRules();
        if (_hasUnwrittenVotes && _writing is null && !_isDecided)
        {
            _hasUnwrittenVotes = false;
            _effects.Add(new CoreEffect.Store(_writing = _state));
        }

        return _effects;
    }

    private void Handle(CoreInput input)
    {
        switch (input)
        {
            case CoreInput.WorkArrived:
                IsActive = true;
                break;
            case CoreInput.Received(var from, Vote { Phase: Phase.Prevote or Phase.Precommit } vote) when IsNewFrom(from, vote):
                Count(vote);
                break;
            case CoreInput.Received(var from, Proposal proposal) when IsNewFrom(from, proposal.Vote) && IsWellFormed(proposal):
                OnProposal(proposal);
                break;
            case CoreInput.Received(_, Certified certified) when certified.Certificate.IsValid(_committee):
                OnCertificate(certified.Certificate, certified.Value);
                break;
            case CoreInput.TimedOut timeout when timeout.Round == Round:
                OnTimeout(timeout.Phase);
                break;
            case CoreInput.Stored:
                OnStored();
                break;
            case CoreInput.RepeatDue:
                Repeat();
                break;
        }
    }

    private void CheckForConflict(CoreInput.Received late)
    {
        if (((late.Message as Proposal)?.Vote ?? late.Message) is Vote vote && IsNewFrom(late.From, vote))
            _book.Add(vote);
    }

    // A relay could strip a proposal of its prevotes, so only its signer may send it.
    private bool IsNewFrom(int sender, Vote vote) => vote.Signer == sender && _book.IsNew(vote) && _committee.Accepts(vote);

    private bool IsWellFormed(Proposal proposal)
    {
        var (vote, value, prevotes) = proposal;
        return vote.Phase == Phase.Propose && vote.Signer == _committee.ProposerOf(vote.Round) && vote.Value == value.Id
            && (prevotes is null || (prevotes.Phase == Phase.Prevote && prevotes.Value == value.Id && prevotes.Round < vote.Round
                && prevotes.IsValid(_committee)));
    }

    private void OnProposal(Proposal proposal)
    {
        _book.Add(proposal);
        IsActive = IsActive || proposal.Vote.Round == 0 || HasSupport;
        if (proposal.Prevotes is { } prevotes)
            OnCertificate(prevotes, proposal.Value);
        Tally(proposal.Vote.Round, Phase.Prevote);
        Tally(proposal.Vote.Round, Phase.Precommit);
    }

    private void OnCertificate(Certificate certificate, Value? value)
    {
        IsActive = true;
        foreach (var vote in certificate.Votes)
            _book.Add(vote);
        OnQuorum(certificate, value);
        Tally(certificate.Round, certificate.Phase);
    }

    private void Count(Vote vote)
    {
        _book.Add(vote);
        IsActive = IsActive || HasSupport;
        Tally(vote.Round, vote.Phase);
    }

    private void Tally(int round, Phase phase)
    {
        if (!_isDecided && _book.QuorumOf(round, phase) is { } quorum)
            OnQuorum(quorum, _state.Valid?.Value);
    }

    private void OnQuorum(Certificate quorum, Value? candidate)
    {
        var value = candidate?.Id == quorum.Value ? candidate : _book.Find(quorum.Value);

        // Line 49: a decision counts in any round.
        if (quorum.Phase == Phase.Precommit && value is not null)
        {
            _isDecided = true;
            _effects.Add(new CoreEffect.Decide(new Certified(quorum, value)));
            return;
        }

        // Lines 42 and 43, also for an earlier round, so that a proposer learns of a lock that was hidden from it.
        if (value is not null && quorum.Round > (_state.Valid?.Round ?? -1))
            _state = _state with { Valid = new Certified(quorum, value) };
        if (quorum.Phase == Phase.Precommit && quorum.Round > (_state.RoundEnd?.Round ?? -1))
            _state = _state with { RoundEnd = quorum };

        // Line 55, with a quorum instead of f + 1 messages, so that no votes of distant rounds need to be kept.
        if (quorum.Round > Round)
            StartRound(quorum.Round);
    }

    // Lines 57 to 67.
    private void OnTimeout(Phase phase)
    {
        if (phase == Phase.Precommit)
            StartRound(Round + 1);
        else if (phase == Phase.Propose && Phase == Phase.Propose)
            Prevote(Hash.Nil);
        else if (phase == Phase.Prevote && Phase == Phase.Prevote)
            Precommit(Hash.Nil);
    }

    private void StartRound(int round)
    {
        _state = _state with { Round = round, Proposal = null, Prevote = null, Precommit = null };
        _scheduled.Clear();
        _book.MoveTo(round);
    }

    private void ApplyRules()
    {
        if (Phase == Phase.Propose)
            AwaitProposal();
        if (Phase == Phase.Prevote)
            AwaitPrevotes();
        if (_state.RoundEnd?.Round != Round)
            return;

        // Line 47. After a quorum of prevotes for nil, the round has no lock or decision to wait for. Once every proposer has failed,
        // the cause is lasting. Rounds without a pause would then raise the timeouts to hours before an operator has removed it.
        if (Round < _committee.Count && _book.QuorumOf(Round, Phase.Prevote)?.Value == Hash.Nil)
        {
            StartRound(Round + 1);
            ApplyRules();
        }
        else
        {
            Schedule(Phase.Precommit);
        }
    }

    // Lines 14 to 33.
    private void AwaitProposal()
    {
        if (_committee.ProposerOf(Round) == _committee.Self)
        {
            var valid = _state.Valid?.Round < Round ? _state.Valid : null;
            var value = valid?.Value ?? _values.Create(Round);
            _state = _state with { Proposal = new Proposal(Sign(Phase.Propose, value.Id), value, valid?.Certificate) };
            _book.Add(_state.Proposal);
        }

        if (_book.ProposalOf(Round) is { } proposal)
            Prevote(IsAcceptable(proposal) ? proposal.Value.Id : Hash.Nil);
        else
            Schedule(Phase.Propose);
    }

    private bool IsAcceptable(Proposal proposal) => _state.Lock is { } locked
        ? locked.Value == proposal.Value.Id || proposal.Prevotes?.Round >= locked.Round
        : proposal.Prevotes is not null || _values.IsValid(proposal.Value, Round);

    // Lines 34 to 46.
    private void AwaitPrevotes()
    {
        var prevotes = _book.QuorumOf(Round, Phase.Prevote);
        if (_state.Valid?.Round == Round)
            Precommit(_state.Valid.Value!.Id);
        else if (prevotes?.Value == Hash.Nil)
            Precommit(Hash.Nil);
        else if (prevotes is not null)
            Schedule(Phase.Prevote);
    }

    private void Prevote(Hash value) => _state = _state with { Prevote = Sign(Phase.Prevote, value) };

    private void Precommit(Hash value)
    {
        var vote = Sign(Phase.Precommit, value);
        _state = _state with { Precommit = vote, Lock = value == Hash.Nil ? _state.Lock : vote };

        // The record has this block as its valid value, and need not store it twice.
        if (value != Hash.Nil)
            _state = _state with { Proposal = null };
    }

    private Vote Sign(Phase phase, Hash value)
    {
        _hasUnwrittenVotes = true;
        return _committee.Sign(new Statement(_state.Height, Round, phase, value));
    }

    private void Schedule(Phase phase)
    {
        if (_scheduled.Add(phase))
            _effects.Add(new CoreEffect.Schedule(new CoreInput.TimedOut(Round, phase)));
    }

    private void OnStored()
    {
        var written = _writing ?? throw new InvalidOperationException("No record is being stored.");
        var released = written.Signed.Except(_durable.Signed).ToList();
        (_durable, _writing) = (written, null);
        released.ForEach(Broadcast);
        foreach (var vote in released.OfType<Vote>())
            Count(vote);
    }

    private void Repeat()
    {
        if (_state.RoundEnd is not null)
            Broadcast(new Certified(_state.RoundEnd, null));
        if (_state.Valid is not null)
            Broadcast(_state.Valid);
        foreach (var message in _durable.Signed)
            Broadcast(message);
    }

    private void Broadcast(Message message) => _effects.Add(new CoreEffect.Broadcast(message));
}
