using Microsoft.Extensions.Hosting;

namespace Akka.Smr.Coordination.Etcd.Server;

/// <summary>
/// A host lifetime that ignores process signals, which belong to the application. The server starts and stops with the actor system.
/// </summary>
internal sealed class NoSignalHostLifetime : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
