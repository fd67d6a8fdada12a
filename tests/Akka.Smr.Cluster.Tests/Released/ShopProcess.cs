using Akka.Smr.Cluster.Tests.Processes;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>One node of <c>tests/Shop</c> or <c>tests/Market</c>, which a test restarts with another version.</summary>
internal sealed class ShopProcess(string folder, int[] ports, int number) : IAsyncDisposable
{
    private const string ReplyPrefix = "reply ";

    private ChildProcess? _process;

    /// <summary>The program as it was built with the tests.</summary>
    public static FileInfo Current { get; } = new(Path.Combine(AppContext.BaseDirectory, "released.dll"));

    /// <summary>The current build of <c>tests/Market</c>, which is in its own output folder.</summary>
    public static FileInfo Market { get; } =
        new(Current.FullName.Replace(typeof(ShopProcess).Assembly.GetName().Name!, "Market", StringComparison.Ordinal));

    private ChildProcess Process => _process ?? throw new InvalidOperationException($"n{number} is not running.");

    private string[] Replies => [.. Process.Output.Where(line => line.StartsWith(ReplyPrefix, StringComparison.Ordinal))];

    public void Start(FileInfo program) =>
        _process = StoreProcess.Start(program, null, ["node", folder, string.Join(',', ports), $"{number}"]);

    /// <summary>Executes a command and returns its reply. The node checks the results itself, and ends if one is wrong.</summary>
    public async Task<string> Run(string command)
    {
        var before = Replies.Length;
        Process.WriteLine(command);
        await Polling.Until($"n{number} replies to \"{command}\"", () => Process.HasExited || Replies.Length > before);
        if (Process.HasExited)
            Assert.Fail(
                $"n{number} exited with {await Process.WaitForExit(Polling.DefaultTimeout)} in "
                + $"{command}:\n{string.Join('\n', Process.Output)}");
        return Replies[before][ReplyPrefix.Length..];
    }

    /// <summary>Stops the node by a coordinated shutdown.</summary>
    public async Task Stop()
    {
        Process.WriteLine("stop");
        Assert.Equal(0, await Process.WaitForExit(Polling.DefaultTimeout));
        await DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
            await _process.DisposeAsync();
        _process = null;
    }
}
