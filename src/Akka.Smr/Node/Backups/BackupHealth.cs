namespace Akka.Smr.Node.Backups;

/// <summary>One node's view of a backup schedule.</summary>
/// <param name="Settings">The schedule.</param>
/// <param name="StartedAt">The time at which the node has started it.</param>
internal sealed record BackupHealth(BackupSettings Settings, DateTimeOffset StartedAt)
{
    // A node sees the backups of the others only this often.
    public static readonly TimeSpan MaxCheckInterval = TimeSpan.FromMinutes(1);

    /// <summary>True if the store has failed, or a backup has failed twice in a row. An election can cause a single failure.</summary>
    public bool IsFailing { get; private init; }

    private string? Failure { get; init; }

    /// <summary>The time of the newest backup, or else <see cref="StartedAt"/>. Null until the store has been read.</summary>
    private DateTimeOffset? Newest { get; init; }

    /// <summary>A node that has not read the store counts from 1970, so that its restart lowers no minimum over the nodes.</summary>
    public TimeSpan AgeAt(DateTimeOffset now) => new(Math.Max(0, (now - (Newest ?? DateTimeOffset.UnixEpoch)).Ticks));

    public BackupHealth OnRead(DateTimeOffset? newest) => this with { Newest = newest ?? StartedAt };

    public BackupHealth OnSucceeded() => this with { Failure = null, IsFailing = false };

    public BackupHealth OnFailed(Exception failure) =>
        this with { Failure = failure.Message, IsFailing = Failure is not null || failure is not SmrRejectedException };

    /// <summary>Returns <see cref="GroupStatus.BackupWarning"/>.</summary>
    public string? WarningAt(DateTimeOffset now, string name) =>
        IsFailing ? $"The scheduled backups of {name} to \"{Settings.Directory}\" fail. {Failure}"
        : Newest is not null && (AgeAt(now) - MaxCheckInterval) / 2 > Settings.Interval
            ? $"The scheduled backup of {name} is overdue: \"{Settings.Directory}\" has none from the last {AgeAt(now).TotalSeconds:F0} s, "
                + $"and the interval is {Settings.Interval.TotalSeconds:F0} s. "
                + (Failure ?? "A node tries within a minute of its start. If this stays, check the nodes' logs and that storage's speed.")
        : null;
}
