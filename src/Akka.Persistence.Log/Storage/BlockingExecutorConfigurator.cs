using Akka.Configuration;
using Akka.Dispatch;

namespace Akka.Persistence.Log.Storage;

/// <summary>
/// A single-thread executor that blocks when idle. Akka's dedicated threads and the .NET thread pool poll for work fifty times before they
/// sleep, which costs more than the work of an actor that receives messages only occasionally.
/// </summary>
internal sealed class BlockingExecutorConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    /// <summary>Called by Akka, for each dispatcher that names this type as its executor.</summary>
    public override ExecutorService Produce(string id) => new Executor(id);

    private sealed class Executor(string id) : ExecutorService(id)
    {
        private readonly StorageThread<IRunnable> _thread = new(
            id, static waiting => waiting.ForEach(static run => run.Run()), static () => { });

        public override void Execute(IRunnable run)
        {
            if (!_thread.Post(run))
                throw new RejectedExecutionException($"{Id} is shut down.");
        }

        public override void Shutdown() => _thread.Stop(TimeSpan.Zero);
    }
}
