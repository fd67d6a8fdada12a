namespace Akka.Persistence.Log.Events;

/// <summary>An atomic write that reports its outcome to a callback: null if the events are durable, and otherwise the failure.</summary>
internal sealed class AppendRequest((string Id, StoredEvent Event)[] events, Action<Exception?> completed) : LogRequest(isWrite: true)
{
    private Exception? _refusal;

    public override void Run(IJournalStore file)
    {
        try
        {
            file.Append(events);
        }
        catch (RefusedException refused)
        {
            _refusal = refused.Reason;
        }
    }

    public override void Complete() => completed(_refusal);

    public override void Fail(Exception failure) => completed(failure);
}
