namespace Akka.Smr.StateMachines.Speculation;

/// <summary>
/// The compute step of one command. The worker that claims it owns its command and input, until the state machine receives
/// <see cref="ComputationEnded"/>.
/// </summary>
internal sealed class EarlyComputation(SplitHandler handler, object command, object? input)
{
    private bool _isClaimed;
    private EarlyResult? _result;
    private TimeSpan _duration;

    public object Command => command;

    public bool IsClaimed => Volatile.Read(ref _isClaimed);

    /// <summary>True once the state machine no longer waits for the worker.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Null until it has ended, and if it has thrown or is stuck.</summary>
    public EarlyResult? Result { get; private set; }

    /// <summary>Returns true to the first caller. A worker then runs the computation, and the state machine cancels it.</summary>
    public bool TryClaim() => !Interlocked.Exchange(ref _isClaimed, true);

    /// <summary>Called by a worker.</summary>
    public void Run()
    {
        try
        {
            _result = new EarlyResult(command, handler.Compute(command, input, out _duration));
        }
        catch (Exception)
        {
            // The input may be stale. The run in place decides the outcome.
        }
    }

    public void OnEnded()
    {
        (HasEnded, Result) = (true, _result);
        handler.RecordCost(_duration);
    }

    public void OnStuck() => HasEnded = true;
}
