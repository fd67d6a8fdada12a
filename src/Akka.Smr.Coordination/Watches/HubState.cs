namespace Akka.Smr.Coordination.Watches;

/// <summary>The state of the watch hub.</summary>
internal enum HubState
{
    /// <summary>No watch is waiting.</summary>
    Idle,

    /// <summary>A query for changes is in flight.</summary>
    Asking,

    /// <summary>Long-polling the nearest replica for new log entries.</summary>
    Listening,

    /// <summary>Waiting briefly before the next step.</summary>
    Resting,
}
