using Akka.Dispatch;

namespace Akka.Remote.Sockets.Tests.Loops;

/// <summary>A task for an event loop.</summary>
internal sealed class Work(Action action) : IRunnable
{
    public void Run() => action();

    public void Execute() => action();
}
