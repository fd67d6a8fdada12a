namespace Akka.Persistence.Log.Events;

/// <summary>A request to the <see cref="EventLog"/>.</summary>
/// <param name="isWrite">True if the request changes the file, which must then be flushed before the request completes.</param>
internal abstract class LogRequest(bool isWrite)
{
    public bool IsWrite => isWrite;

    /// <summary>Runs the request. An error that concerns only this request is kept as its result; an error of the file is thrown.</summary>
    public abstract void Run(IJournalStore file);

    /// <summary>Completes the request with its result or its own error.</summary>
    public abstract void Complete();

    /// <summary>Fails the request. It is unknown whether it took effect.</summary>
    public abstract void Fail(Exception failure);
}
