using Akka.Smr.Simulation.Linearizability;
using Akka.Smr.Simulation.World;

namespace Akka.Smr.Simulation.Clients;

/// <summary>
/// A well-behaved client. It pipelines several commands in its session, retries with the same sequence number until it gets a response,
/// acknowledges replies, and opens a new session when the old one has expired. It never infers an outcome from a timeout.
/// </summary>
internal sealed class SimulatedClient
{
    private const int Window = 4;
    private const int SequencesAhead = 50;
    private const long AttemptTimeout = 350 * SimulationParameters.Ms;
    private const long GivesUpAfter = 9_000 * SimulationParameters.Ms;

    private readonly int _number;
    private readonly SimulatedGroup _group;
    private readonly SplitMixRandom _random;
    private readonly bool _choosesNames;
    private readonly Queue<Request> _waiting = new();
    private readonly List<Request> _inFlight = [];
    private long _session;
    private byte[]? _name;
    private bool _isNameKnown;
    private long _generation;
    private long _nextSequence = 1;
    private Request? _opening;
    private int _target = -1;
    private long _asleepUntil;

    /// <summary>Creates a client that has no session yet.</summary>
    public SimulatedClient(int number, SimulatedGroup group, SplitMixRandom random)
    {
        _number = number;
        _group = group;
        _random = random;
        _choosesNames = random.Happens(350);
    }

    /// <summary>How many operations have not ended.</summary>
    public int Unfinished => _waiting.Count + _inFlight.Count;

    /// <summary>True while the client is suspended: it neither sends nor receives.</summary>
    public bool IsAsleep => _group.Now < _asleepUntil;

    /// <summary>Suspends the client. Its session may expire in the meantime.</summary>
    public void Sleep(long until)
    {
        _asleepUntil = Math.Max(_asleepUntil, until);
        _group.Events.Add(new SimulationEvent(until, SimulationEventKind.ClientWakes, _number, 0, 0, null));
    }

    /// <summary>Queues an operation.</summary>
    public void Submit(Operation operation, RequestMode mode)
    {
        _waiting.Enqueue(new Request { Client = _number, Operation = operation, Mode = mode });
        Pump();
    }

    /// <summary>An attempt has timed out, or the backoff delay after a rejection has passed.</summary>
    public void OnTimer(Request request, long attempt, bool wasRejected)
    {
        if (IsAsleep)
        {
            StartTimer(_asleepUntil, request, wasRejected);
            return;
        }

        if (!request.IsFinished && request.Attempt == attempt)
        {
            if (!wasRejected)
                OnOutcomeUnknown(request);
            if (!request.IsFinished)
                Send(request);
        }

        Pump();
    }

    /// <summary>Handles a response.</summary>
    public void OnAnswer(Answer answer)
    {
        var request = answer.Request;
        if (request.IsFinished || IsAsleep)
            return;

        switch (answer.Kind)
        {
            case AnswerKind.Done:
                request.Operation.Result = answer.Value;
                _isNameKnown |= request.Sequence == 1 && request.Name.Span.SequenceEqual(_name);
                Complete(request, Outcome.Done);
                break;
            case AnswerKind.Opened:
                OnSessionOpened((long)answer.Value);
                break;
            case AnswerKind.Expired or AnswerKind.Stale or AnswerKind.Forgotten:
                OnExpired(request, answer.Kind);
                break;
            case AnswerKind.SessionsFull:
                _group.Coverage.Count(CoveragePoint.SessionsFull);
                OnRejected(answer);
                break;
            default:
                OnRejected(answer);
                break;
        }

        Pump();
    }

    /// <summary>Sends queued requests, as far as the session and the window allow.</summary>
    public void Pump()
    {
        if (IsAsleep)
            return;
        while (_waiting.Count > 0 && _inFlight.Count < Window)
        {
            if (_waiting.Peek().Mode == RequestMode.Session && (!HasSession() || IsFarAhead()))
                return;
            var request = _waiting.Dequeue();
            if (request.Mode == RequestMode.Session)
                (request.Session, request.Name, request.Sequence) = (_session, _name, _nextSequence++);
            request.Operation.InvokedAt = _group.NextEvent();
            request.GivesUpAt = _group.Now + GivesUpAfter;
            _inFlight.Add(request);
            Send(request);
        }
    }

    /// <summary>Returns the sequence number up to which the client has all replies of the session.</summary>
    private long LowWaterOf(Request request)
    {
        var low = request.Sequence;
        foreach (var other in _inFlight)
        {
            if (other.Sequence > 0 && IsSameSession(other, request))
                low = Math.Min(low, other.Sequence);
        }

        return low - 1;
    }

    private static bool IsSameSession(Request left, Request right) =>
        left.Session == right.Session && left.Name.Span.SequenceEqual(right.Name.Span);

    /// <summary>
    /// Whether a command can go into a session now. The first command under a name must be answered before the second is sent.
    /// </summary>
    private bool HasSession()
    {
        if (!_choosesNames)
        {
            if (_session == 0)
                OpenSession();
            return _session != 0;
        }

        // The client changes its session name from time to time. Abandoned sessions fill the table until they expire, so the client keeps
        // its name after healing, when all operations must complete.
        if (_isNameKnown && _inFlight.Count == 0 && _random.Happens(60) && !_group.IsHealed)
            ResetSession();
        if (_name is null)
        {
            _name = [(byte)(_number + 1), (byte)++_generation];
            _isNameKnown = false;
            _nextSequence = 1;
            return true;
        }

        return _isNameKnown;
    }

    /// <summary>An unanswered command holds back later ones, so that they stay inside the session's window (§6.3).</summary>
    private bool IsFarAhead()
    {
        foreach (var request in _inFlight)
        {
            if (request.Sequence > 0 && request.Sequence <= _nextSequence - SequencesAhead)
                return true;
        }

        return false;
    }

    private void OpenSession()
    {
        if (_opening is not null)
            return;
        _opening = new Request
        {
            Client = _number,
            Operation = new Operation { Id = -_number, Kind = OperationKind.Get, Key = 0 },
            Mode = RequestMode.Open
        };
        _opening.GivesUpAt = long.MaxValue;
        Send(_opening);
    }

    private void OnSessionOpened(long session)
    {
        _opening!.IsFinished = true;
        _opening = null;
        _session = session;
        _nextSequence = 1;
    }

    private void OnExpired(Request request, AnswerKind kind)
    {
        if (kind == AnswerKind.Expired && request.Attempt > 1)
            _group.Coverage.Count(CoveragePoint.RetriedAfterExpiry);
        if (kind == AnswerKind.Expired && request.Session == _session && request.Name.Span.SequenceEqual(_name))
            ResetSession();
        Complete(request, Outcome.Unknown);
    }

    private void OnRejected(Answer answer)
    {
        var request = answer.Request;
        if (answer.Kind == AnswerKind.Lost)
        {
            request.IsDoubtful = true;
            if (request.Mode == RequestMode.NoSession)
            {
                Complete(request, Outcome.Unknown);
                return;
            }
        }

        if (answer.Attempt != request.Attempt)
            return;
        if (_group.Now > request.GivesUpAt)
        {
            Complete(request, request.IsDoubtful ? Outcome.Unknown : Outcome.Refused);
            return;
        }

        // Retry after a delay: the leader hint may be wrong, or there may be no leader yet.
        _target = answer.Leader;
        StartTimer(_group.Now + _random.Between(10 * SimulationParameters.Ms, 60 * SimulationParameters.Ms), request, wasRejected: true);
    }

    /// <summary>The outcome of the last attempt is unknown. A command can be retried safely only in a session.</summary>
    private void OnOutcomeUnknown(Request request)
    {
        request.IsDoubtful = true;
        _target = -1;
        if (request.Mode == RequestMode.NoSession || _group.Now > request.GivesUpAt)
            Complete(request, Outcome.Unknown);
    }

    private void StartTimer(long until, Request request, bool wasRejected) =>
        _group.Events.Add(
            new SimulationEvent(until, SimulationEventKind.ClientTimer, _number, wasRejected ? 1 : 0, request.Attempt, request));

    private void Send(Request request)
    {
        request.Attempt++;
        var target = (request.IsRead && _random.Happens(600)) || _target < 0 ? _random.Below(_group.Nodes.Count) : _target;
        var attempt = new Attempt(request, request.Attempt, request.Encode(LowWaterOf(request)));
        _group.Deliver(target, attempt, _random);

        SendDuplicates(attempt);
        StartTimer(_group.Now + AttemptTimeout, request, wasRejected: false);
    }

    /// <summary>
    /// Simulates a network that delivers a request again, long after it was answered. Sessions deduplicate it, but the refusal of one copy
    /// says nothing about the other. The first command of a named session may be redelivered to every node, possibly long after the session
    /// has ended.
    /// </summary>
    private void SendDuplicates(Attempt attempt)
    {
        var request = attempt.Request;
        if (request.Mode != RequestMode.Session)
            return;
        if (_random.Happens(20))
            Copy(_random.Below(_group.Nodes.Count), 3_000 * SimulationParameters.Ms);
        if (request is not { Sequence: 1, Attempt: 1, Name.IsEmpty: false } || !_random.Happens(500))
            return;
        for (var node = 0; node < _group.Nodes.Count; node++)
            Copy(node, 16_000 * SimulationParameters.Ms);

        void Copy(int node, long latest)
        {
            request.IsDoubtful = true;
            _group.Deliver(node, attempt, _random, _random.Between(10 * SimulationParameters.Ms, latest));
        }
    }

    private void ResetSession()
    {
        _session = 0;
        _name = null;
    }

    private void Complete(Request request, Outcome outcome)
    {
        request.IsFinished = true;

        // Without a reply to its first command, the client cannot know whether the named session exists.
        if (outcome != Outcome.Done && request.Sequence == 1 && !request.Name.IsEmpty && request.Name.Span.SequenceEqual(_name))
            ResetSession();
        if (request.Mode == RequestMode.Open)
        {
            _opening = null;
            return;
        }

        request.Operation.Outcome = outcome;
        request.Operation.ReturnedAt = _group.NextEvent();
        _inFlight.Remove(request);
    }
}
