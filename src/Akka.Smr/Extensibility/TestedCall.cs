using Akka.Smr.Runtime;

namespace Akka.Smr.Extensibility;

/// <summary>A test's command or query for one aggregate, across all its attempts.</summary>
/// <param name="Number">Identifies the call within its run.</param>
/// <param name="Id">The aggregate's id.</param>
/// <param name="Message">The command or query.</param>
/// <param name="InvokedAt">The position of the first attempt in the total order of all calls and replies.</param>
[ExtensionApi]
internal sealed record TestedCall(long Number, string Id, object Message, long InvokedAt)
{
    /// <summary>The final reply; null while the call is open.</summary>
    public TestedReply? Reply { get; set; }

    /// <summary>The position of the reply in the order of <see cref="InvokedAt"/>.</summary>
    public long ReturnedAt { get; set; } = long.MaxValue;
}

/// <summary>The result of one attempt of a <see cref="TestedCall"/>.</summary>
/// <param name="Result">The outcome and the aggregate's reply.</param>
/// <param name="Sequence">If it is done, the sequence number of the aggregate's last event after the call.</param>
[ExtensionApi]
internal sealed record TestedReply(SmrResult<object?> Result, long Sequence);

/// <summary>A group of a <see cref="TestedRegion"/>.</summary>
/// <param name="Number">Its number; 0 for the coordinator group.</param>
/// <param name="Name">Its name.</param>
/// <param name="Members">The names of its members.</param>
/// <param name="Slices">The number of slices that it holds.</param>
[ExtensionApi]
internal sealed record TestedGroup(int Number, string Name, IReadOnlyList<string> Members, int Slices);
