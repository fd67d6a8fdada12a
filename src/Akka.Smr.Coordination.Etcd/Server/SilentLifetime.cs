using Microsoft.Extensions.Hosting;

namespace Akka.Smr.Coordination.Etcd.Server;

/// <summary>Starts and stops with the actor system, and never by a signal to the process, which is the application's.</summary>
internal sealed class SilentLifetime : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
