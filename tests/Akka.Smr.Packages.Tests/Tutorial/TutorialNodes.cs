using Xunit;

namespace Akka.Smr.Packages.Tests.Tutorial;

/// <summary>The tutorial's nodes on free ports, with the operations of its shell functions.</summary>
internal sealed class TutorialNodes(string folder, int count) : IDisposable
{
    private const string Token = "choose-a-long-secret";

    private readonly int[] _ports = [.. FreePorts.Take(2 * count)];
    private readonly ChildProcess?[] _processes = new ChildProcess?[count];
    private readonly HttpClient _http = new();
    private int _release;

    public IEnumerable<int> All => Enumerable.Range(0, count);

    public async Task Build() =>
        Assert.DoesNotMatch("warning (CS|SMR)", await Cli.Run(folder, "build", "BoxOffice", "-o", $"releases/{++_release}"));

    public async Task StartAll()
    {
        foreach (var node in All)
            Start(node);
        foreach (var node in All)
            await Send(HttpMethod.Get, node, "ready");
    }

    public async Task StopAll()
    {
        foreach (var node in All)
            await Stop(node);
    }

    public async Task Deploy()
    {
        await Build();
        foreach (var node in All)
        {
            await Stop(node);
            Start(node);
            await Send(HttpMethod.Get, node, "ready");
        }
    }

    /// <summary>Repeats a request until it succeeds, and returns the response.</summary>
    public Task<string> Post(string route, int node = 0) => Send(HttpMethod.Post, node, route);

    public Task<string> Smr(params string[] arguments) =>
        Cli.RunProgram(Path.Combine(folder, "tools", "smr"), folder, [.. arguments, "--url", $"{UrlOf(0)}/smr", "--token", Token]);

    public void Dispose()
    {
        Array.ForEach(_processes, static process => process?.Dispose());
        _http.Dispose();
    }

    private string UrlOf(int node) => $"http://127.0.0.1:{_ports[count + node]}";

    private void Start(int node) => _processes[node] = new ProcessLauncher(
        "dotnet", $"releases/{_release}/BoxOffice.dll", "--urls", UrlOf(node), "--port", $"{_ports[node]}",
        "--ports", string.Join(',', _ports[..count]), "--SMR_TOKEN", Token)
    {
        Folder = folder,
        IsShortRun = true,
    }.Start();

    private async Task Stop(int node)
    {
        await using var process = _processes[node]!;
        process.Terminate();
        await process.WaitForExit();
    }

    private async Task<string> Send(HttpMethod method, int node, string route) =>
        (await Polling.Until($"{route} succeeds", () => TrySend(method, node, route), static answer => answer.IsSuccess)).Text;

    private async Task<(bool IsSuccess, string Text)> TrySend(HttpMethod method, int node, string route)
    {
        try
        {
            using var request = new HttpRequestMessage(method, $"{UrlOf(node)}/{route}");
            using var response = await _http.SendAsync(request);
            return (true, await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync());
        }
        catch (HttpRequestException failure) when (!_processes[node]!.HasExited)
        {
            return (false, $"{failure.Message} {_processes[node]!.Describe()}");
        }
        catch (HttpRequestException failure)
        {
            throw new InvalidOperationException(_processes[node]!.Describe(), failure);
        }
    }
}
