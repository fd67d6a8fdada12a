using System.Text.Json;

namespace Akka.Smr.Benchmarks.Aging;

/// <summary>The processes of an <see cref="AgingCase"/>, numbered from 1. The one after the members joins later.</summary>
internal sealed class AgingCluster(AgingCase load, Options options) : IDisposable
{
    private const int PortsPerNode = 4;
    private const string RuntimeConfig = ".runtimeconfig.json";

    private static readonly TimeSpan StepTimeout = TimeSpan.FromHours(1);

    private readonly Dictionary<int, ChildProcess> _nodes = [];

    public int Members { get; init; } = options.Number("members", 1);

    /// <summary>The folder of a published template, which then runs instead of the case's project.</summary>
    public string? Published { get; init; }

    public string Folder { get; } = Directory.CreateDirectory(Path.Combine(options.Folder, $"smr-aging-{Guid.NewGuid():N}")).FullName;

    private int[] Ports => field ??= FreePorts.Take((Members + 1) * PortsPerNode);

    private bool IsServer => load.Project == AgingCase.Server;

    public string FolderOf(int node) => Path.Combine(Folder, $"n{node}");

    public string AddressOf(int node) => $"akka.tcp://{(IsServer ? "smr" : "bank")}@127.0.0.1:{PortOf(node, 0)}";

    public void Start(int node)
    {
        var own = new DirectoryInfo(AppContext.BaseDirectory);
        var program = Published is null
            ? Repository.PathOf($"{load.Project}/bin/{own.Parent!.Name}/{own.Name}/{Path.GetFileName(load.Project)}.dll")
            : Directory.GetFiles(Published, $"*{RuntimeConfig}").Single()[..^RuntimeConfig.Length] + ".dll";
        var launcher = new ProcessLauncher("dotnet", [program, .. IsServer ? ServerArguments(node) : TemplateArguments(node)])
        {
            Folder = IsServer ? Folder : Published ?? Repository.PathOf("src/Akka.Smr.Templates/content/smr/SmrApp"),
            OnLine = options.Text("log") == "on" ? (_, line) => Console.Error.WriteLine($"n{node}: {line.Text}") : null,
        };
        launcher.Environment["DOTNET_STARTUP_HOOKS"] = options.Baseline ?? typeof(AgingAgent).Assembly.Location;
        launcher.Environment["DOTNET_GCHeapHardLimit"] = $"{(long)options.Number("heap-mib", 768) << 20:x}";
        launcher.Environment[AgingAgent.CaseVariable] = load.Name;

        // The template's project has these settings, and the projects that build its sources do not.
        if (!IsServer)
        {
            launcher.Environment["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0";
            launcher.Environment["DOTNET_TieredPGO"] = "1";
            launcher.Environment[Nodes.NodeProcess.ServerCollector] = "1";
        }

        _nodes[node] = launcher.StartForBenchmark();
    }

    public void Kill(int node) => _nodes[node].Dispose();

    /// <summary>Sends a request to the <see cref="AgingAgent"/> of the first node.</summary>
    public Task<AgingCounters> Ask(params object[] words) => Send(_nodes[1], string.Join('\t', words));

    public Task<AgingCounters[]> AskAll(string request) => Task.WhenAll(_nodes.Values.Select(node => Send(node, request)));

    public void Dispose()
    {
        foreach (var node in _nodes.Values)
            node.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    private static async Task<AgingCounters> Send(ChildProcess node, string request)
    {
        node.WriteLine(request);
        var reply = await node.WaitForLine(AgingAgent.ReplyPrefix, StepTimeout);
        return JsonSerializer.Deserialize<AgingCounters>(reply.Split(AgingAgent.ReplyPrefix)[1])!;
    }

    private string PortOf(int node, int use) => $"{Ports[((node - 1) * PortsPerNode) + use]}";

    private string MemberList(Func<int, string> address) =>
        string.Join(',', Enumerable.Range(1, Members).Select(node => $"n{node}={address(node)}"));

    private string[] ServerArguments(int node) =>
    [
        "serve", "--data", FolderOf(node), "--members", MemberList(member => $"127.0.0.1:{PortOf(member, 0)}"),
        "--peer-port", PortOf(node, 0), "--http-port", PortOf(node, 1), "--etcd-port", PortOf(node, 2), "--kafka-port", PortOf(node, 3),
        .. node > Members ? ["--join-as", $"n{node}"] : Array.Empty<string>(),
    ];

    private string[] TemplateArguments(int node)
    {
        var settings = Path.Combine(Folder, $"n{node}.conf");
        var joins = node > Members && load.Project == AgingCase.Actor;
        File.WriteAllLines(settings, [$"akka.smr.node-name = n{node}", joins ? "akka.smr.groups.account.bootstrap = join" : ""]);
        return
        [
            $"--urls=http://127.0.0.1:{PortOf(node, 1)}", $"--Members={MemberList(AddressOf)}", $"--Node:Port={PortOf(node, 0)}",
            $"--Node:DataFolder={FolderOf(node)}", $"--Node:Settings={settings}",
        ];
    }
}
