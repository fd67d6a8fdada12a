using Akka.Actor;
using Akka.Smr.Coordination.Leases;

namespace Bank.Vault;

/// <summary>
/// Writes repeatedly to a storage that only one instance may use at a time. It deliberately never checks whether it still holds its lease.
/// </summary>
internal sealed class Cashier : ReceiveActor, IWithTimers
{
    private readonly FileStream? _lockFile;
    private readonly Storage _storage;
    private readonly long _token = SmrLease.Guarding(Context)?.FencingToken ?? 0;

    public Cashier(string folder)
    {
        _storage = new Storage(folder);
        _lockFile = TryLock(Path.Combine(folder, "door"));
        Console.WriteLine($"{(_lockFile is null ? "twice" : "alone")} with token {_token}");
        Receive<Write>(_ => Put());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartPeriodicTimer("write", new Write(), TimeSpan.Zero, TimeSpan.FromMilliseconds(100));

    protected override void PostStop()
    {
        // Writes once more on stop, as programs that flush pending data do.
        Put();
        _lockFile?.Dispose();
        Console.WriteLine($"stopped with token {_token}");
    }

    /// <summary>
    /// Opens the file exclusively, so that only one process can hold it. The lock is released when the process closes the file or dies.
    /// </summary>
    private static FileStream? TryLock(string path)
    {
        try
        {
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private void Put() => Console.WriteLine($"{(_storage.Put(_token, Environment.ProcessId) ? "wrote" : "refused")} with token {_token}");

    private sealed record Write;
}
