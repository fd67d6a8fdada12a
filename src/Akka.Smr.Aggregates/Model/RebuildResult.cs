namespace Akka.Smr.Aggregates;

/// <summary>The outcome of rebuilding one aggregate. Only <see cref="Rebuilt"/> has changed it.</summary>
public enum RebuildOutcome
{
    /// <summary>The events give the state that the aggregate has.</summary>
    Unchanged = 0,

    /// <summary>The events give another state, which the aggregate has now.</summary>
    Rebuilt = 1,

    /// <summary>The events give another state, and this is a dry run.</summary>
    WouldChange = 2,

    /// <summary>The feeds or the history lack some of the aggregate's events, or have others in their place.</summary>
    Incomplete = 3,

    /// <summary>
    /// The events give another state, but the aggregate has no hash to prove that they are its own, or it may have begun with another
    /// initial state. See <see cref="RebuildOptions.AcceptUnverified"/>.
    /// </summary>
    Unverified = 4,

    /// <summary>An event handler uses a value that events do not record, such as <c>Apply.Index</c> or <c>Apply.NewGuid()</c>.</summary>
    NotReplayable = 5,

    /// <summary>An event is unreadable, its handler is missing or throws, or the resulting state cannot be stored.</summary>
    Failed = 6,

    /// <summary>The aggregate is being migrated, or keeps changing while the history lags. Repeat its rebuild later.</summary>
    Busy = 7,

    /// <summary>The aggregate has no events. The rebuild of a region skips such ids.</summary>
    NotFound = 8,
}

/// <summary>The result of rebuilding one aggregate.</summary>
/// <param name="Id">The aggregate's id. To resume after it, pass it as <see cref="RebuildOptions.After"/>.</param>
/// <param name="Outcome">The outcome.</param>
public sealed record RebuildResult(string Id, RebuildOutcome Outcome)
{
    /// <summary>The cause and the remedy, if something has kept the aggregate from being rebuilt; otherwise empty.</summary>
    public string Detail { get; init; } = "";

    /// <summary>The estimated share of the region's aggregates that come before this one, from 0 to 1.</summary>
    public double Progress => (double)Model.Slices.Of(Id) / Model.Slices.Count;

    /// <summary>
    /// The state before the rebuild as JSON, for display. Only the rebuild of a single aggregate has it, if the events give another state,
    /// and if both states fit in one reply. Otherwise it is null.
    /// </summary>
    public string? StateBefore { get; init; }

    /// <summary>The state that the events give, like <see cref="StateBefore"/>.</summary>
    public string? StateAfter { get; init; }
}
