using Akka.Smr.Clients;
using Akka.Smr.Coordination.Model;

namespace Akka.Smr.Coordination.Clients;

/// <summary>A task that waits for an answer of the store, and for what is made of it.</summary>
internal sealed class AskingTask<TAnswer, TResult>(Promise<TResult> promise, Func<TAnswer, long, TResult> read) : RequestCompletion
    where TAnswer : class
{
    public override Type Expected => typeof(TAnswer);

    /// <summary>What is done instead if the store refuses because somebody has cached what was to be written.</summary>
    public Action<Exception>? IfCached { get; init; }

    /// <summary>Advanced to the result's index before the task completes.</summary>
    public SeenIndex? Seen { get; init; }

    public override void Answer(in SmrResult<object?> result)
    {
        Seen?.Advance(result.Index);
        try
        {
            var typed = Results.OfType(result, typeof(TAnswer));
            if (typed.IsDone)
                promise.Keep(read((TAnswer)typed.Value!, typed.Index));
            else if (StoreFailure.Of(typed) is StoreRefusedException { Code: StoreError.Cached } cached && IfCached is { } recall)
                recall(cached);
            else
                promise.Break(StoreFailure.Of(typed));
        }
        catch (Exception unreadable)
        {
            // The proxy would not survive it, and whoever waits would wait for ever.
            promise.Break(unreadable);
        }
    }
}
