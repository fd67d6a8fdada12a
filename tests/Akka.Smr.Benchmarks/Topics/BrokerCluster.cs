using System.Diagnostics;
using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks.Topics;

/// <summary>Three processes of another message broker on loopback, and their client in this process.</summary>
internal abstract class BrokerCluster(string parentFolder) : IAsyncDisposable
{
    protected const int Nodes = 3;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(2);

    private readonly Processes _processes = new(parentFolder);
    private readonly List<ChildProcess> _started = [];

    protected string Folder => _processes.Folder;

    /// <summary>Starts the processes, waits until a queue with three replicas exists, and adds the rows that write to it.</summary>
    public abstract Task Start(int clients, Dictionary<string, Func<TimeSpan, Task<double>>> rows);

    public virtual ValueTask DisposeAsync()
    {
        _processes.Dispose();
        return ValueTask.CompletedTask;
    }

    protected void Run(ProcessLauncher start) => _started.Add(_processes.Start(start));

    protected async Task<T> WhenStarted<T>(Func<Task<T>> attempt)
    {
        for (var clock = Stopwatch.StartNew(); ; await Task.Delay(250))
        {
            try
            {
                return await attempt();
            }
            catch (Exception failure)
            {
                if (clock.Elapsed > StartTimeout)
                    throw new TimeoutException(
                        $"{GetType().Name} has not started.\n{string.Join('\n', _started.Select(static one => one.Describe()))}", failure);
            }
        }
    }
}
