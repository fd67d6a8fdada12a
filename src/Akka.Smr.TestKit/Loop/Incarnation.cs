namespace Akka.Smr.TestKit.Loop;

/// <summary>
/// One run of a node's process. Everything that belongs to it disappears when it dies, whatever the node does afterwards.
/// </summary>
internal sealed class Incarnation(SimulatedNode node, EventLoop loop, int number)
{
    /// <summary>
    /// The process whose actor system is being created on this thread. Akka.NET creates schedulers, loggers and failure detectors from
    /// their type names and does not pass them their system.
    /// </summary>
    [ThreadStatic]
    private static Incarnation? _starting;

    public SimulatedNode Node => node;

    public EventLoop Loop => loop;

    public int Number => number;

    public NodeState State { get; set; } = NodeState.Running;

    /// <summary>The orderly shutdown, once it has been requested.</summary>
    public Task? Shutdown { get; set; }

    /// <summary>The turns and events that wait for a paused process to resume.</summary>
    public List<object> Parked { get; } = [];

    /// <summary>
    /// True while the actor system is being created. Creation blocks the loop's thread until some actors have replied, so those actors run
    /// synchronously and have replied before the wait starts.
    /// </summary>
    public bool IsStarting => _starting == this;

    public static Incarnation Starting =>
        _starting ?? throw new InvalidOperationException(
            "This simulation component can be used only in an actor system created by SimulatedNode.Start.");

    public static bool IsAnyStarting => _starting is not null;

    /// <summary>Creates the process's actor system.</summary>
    public T Start<T>(Func<T> make)
    {
        var before = _starting;
        _starting = this;
        try
        {
            return NoContext.Call(make);
        }
        finally
        {
            _starting = before;
        }
    }

    public override string ToString() => $"{node.Name}/{number}";
}
