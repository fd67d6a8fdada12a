namespace Akka.Smr.TestKit;

/// <summary>The state of a node's process.</summary>
public enum NodeState
{
    /// <summary>There is no process.</summary>
    Down,

    /// <summary>The process is running.</summary>
    Running,

    /// <summary>The process is suspended. Its messages and events wait.</summary>
    Paused,
}
