namespace Akka.Smr.Coordination.Watches;

/// <summary>The state of the watch hub.</summary>
internal enum HubState
{
    /// <summary>No watch is waiting.</summary>
    Idle,

    /// <summary>A query for changes is in flight.</summary>
    Querying,

    /// <summary>Long-polling the nearest replica for new log entries.</summary>
    Polling,

    /// <summary>Waiting briefly before the next step.</summary>
    Delaying,
}
