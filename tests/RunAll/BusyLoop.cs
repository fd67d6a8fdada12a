namespace RunAll;

/// <summary>Occupies one processor until it is disposed, which exposes tests that depend on timing.</summary>
internal sealed class BusyLoop : IDisposable
{
    private volatile bool _isDisposed;

    public BusyLoop() => new Thread(Spin) { IsBackground = true }.Start();

    public void Dispose() => _isDisposed = true;

    private void Spin()
    {
        while (!_isDisposed)
            continue;
    }
}
