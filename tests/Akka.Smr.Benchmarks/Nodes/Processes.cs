using System.Runtime.InteropServices;

namespace Akka.Smr.Benchmarks.Nodes;

/// <summary>
/// Owns child processes and the folder with their storage. Both are removed on disposal, and when this process exits normally or on a
/// signal other than SIGKILL.
/// </summary>
internal sealed class Processes : IDisposable
{
    private static readonly PosixSignal[] Endings = [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP, PosixSignal.SIGQUIT];
    private static readonly HashSet<Processes> Open = [];

    private static readonly List<PosixSignalRegistration> Registrations =
        [.. Endings.Select(signal => PosixSignalRegistration.Create(signal, End))];

    private readonly Lock _gate = new();
    private readonly List<ChildProcess> _all = [];
    private bool _isDisposed;

    static Processes() => AppDomain.CurrentDomain.ProcessExit += static (_, _) => DisposeAll();

    public Processes(string parentFolder)
    {
        Folder = Path.Combine(parentFolder, $"akka-smr-bench-{Guid.NewGuid():N}");
        Directory.CreateDirectory(Folder);
        lock (Open)
            Open.Add(this);
    }

    /// <summary>The folder for the storage of the processes.</summary>
    public string Folder { get; }

    /// <summary>Starts a process. Throws <see cref="ObjectDisposedException"/> after disposal.</summary>
    public ChildProcess Start(ProcessLauncher start)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            var process = start.StartForBenchmark();
            _all.Add(process);
            return process;
        }
    }

    public void Dispose()
    {
        // A concurrent caller waits until the cleanup is complete.
        lock (_gate)
        {
            if (_isDisposed)
                return;
            _isDisposed = true;
            foreach (var process in _all)
                process.KillTree();

            // A process that is still running could write into the folder while it is being deleted.
            foreach (var process in _all)
                process.Dispose();
            Directory.Delete(Folder, recursive: true);
        }

        lock (Open)
            Open.Remove(this);
    }

    private static void End(PosixSignalContext context)
    {
        context.Cancel = true;
        Environment.Exit(1);
    }

    private static void DisposeAll()
    {
        // Restores default signal handling, so that a second signal terminates this process without waiting for the cleanup.
        foreach (var registration in Registrations)
            registration.Dispose();
        Processes[] open;
        lock (Open)
            open = [.. Open];
        foreach (var processes in open)
            processes.Dispose();
    }
}
