namespace Akka.Persistence.Log.Events;

/// <summary>
/// A request with a result. Continuations run inline on the log's thread, not on the .NET thread pool, so they must be short.
/// </summary>
/// <param name="isWrite">True if the request changes the file.</param>
/// <param name="run">The operation.</param>
internal sealed class LogRequest<T>(bool isWrite, Func<IJournalStore, T> run) : LogRequest(isWrite)
{
    private readonly TaskCompletionSource<T> _answer = new();
    private T _result = default!;
    private Exception? _refusal;

    public Task<T> Answer => _answer.Task;

    public override void Run(IJournalStore file)
    {
        try
        {
            _result = run(file);
        }
        catch (RefusedException refused)
        {
            _refusal = refused.Reason;
        }
    }

    public override void Complete()
    {
        if (_refusal is null)
            _answer.TrySetResult(_result);
        else
            _answer.TrySetException(_refusal);
    }

    public override void Fail(Exception failure) => _answer.TrySetException(failure);
}
