namespace KeyValue.Http;

/// <summary>A host lifetime that does not handle signals. The node handles them, because the HTTP server is only one part of it.</summary>
internal sealed class NoLifetime : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
