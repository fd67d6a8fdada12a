namespace Akka.Smr.Coordination.Watches;

/// <summary>What the hub of the watches does.</summary>
internal enum HubState
{
    /// <summary>Nothing, for nobody waits.</summary>
    Idle,

    /// <summary>It has asked what has changed.</summary>
    Asking,

    /// <summary>It waits for the nearest replica to say that there is something new.</summary>
    Listening,

    /// <summary>It waits a moment before it goes on.</summary>
    Resting,
}
