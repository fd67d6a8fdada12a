using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Xunit;
using Xunit.Abstractions;
using YamlDotNet.Serialization;

namespace Akka.Smr.Cli.Tests.Deployment;

/// <summary>A temporary folder and the programs that run in it. They never use the machine's Kubernetes or Docker configuration.</summary>
internal sealed class Workbench(ITestOutputHelper output) : IDisposable
{
    public const string RequiredValues = "--set toolImage=smr,tokenSecret=token,tlsSecret=tls";

    /// <summary>A server with TLS needs these values too, and an application must not have them.</summary>
    public const string ServerValues = $"{RequiredValues},server.etcdClientsSecret=etcd-clients";

    private readonly ConcurrentStack<ChildProcess> _processes = [];

    public static string Chart { get; } = Repository.PathOf("src/charts/akka-smr");

    public string Folder { get; } = Directory.CreateTempSubdirectory("smr-deployment-").FullName;

    /// <summary>Writes a file below the folder, and returns its path.</summary>
    public string Write(string name, string text)
    {
        var file = new FileInfo(Path.Combine(Folder, name));
        file.Directory!.Create();
        File.WriteAllText(file.FullName, text);
        return file.FullName;
    }

    /// <summary>Starts a program whose output goes to the test's.</summary>
    public ChildProcess Start(string label, string[] line, IEnumerable<KeyValuePair<string, string>>? variables = null)
    {
        var process = Launcher(line, variables ?? [], (_, printed) => output.WriteLine($"{label}: {printed.Text}")).Start();
        _processes.Push(process);
        return process;
    }

    /// <summary>Runs a command line whose arguments are separated by spaces. Further arguments may contain spaces.</summary>
    public async Task<(int Code, string Out, string Error)> Try(string line, params string[] more)
    {
        var result = await Launcher([.. line.Split(' '), .. more], []).Run();
        return (result.ExitCode, result.StandardOutput, result.StandardError);
    }

    public async Task<string> Run(string line, params string[] more)
    {
        var (code, text, error) = await Try(line, more);
        Assert.True(code == 0, $"{line}: {error}{text}");
        return text;
    }

    public async Task Refuses(string words, string line, params string[] more)
    {
        var (code, _, error) = await Try(line, more);
        Assert.True(code != 0 && error.Contains(words, StringComparison.Ordinal), $"Expected \"{words}\" from {line}: {code} {error}");
    }

    /// <summary>Renders the chart as the release "bank" in the namespace "shop".</summary>
    public Task<string> RenderText(string values)
    {
        var required = values.Contains("application.image", StringComparison.Ordinal) ? RequiredValues : ServerValues;
        return Run($"helm template bank -n shop {required}", Chart, "--set", values);
    }

    /// <summary>Returns the rendered objects by their kind. All their values are strings.</summary>
    public async Task<ILookup<string, JsonNode>> Render(string values) => Parse(await RenderText(values));

    /// <summary>Returns the objects in Helm's output by their kind.</summary>
    public static ILookup<string, JsonNode> Parse(string text) => text.Split("\n---\n")
        .Select(new Deserializer().Deserialize<object?>).OfType<object>()
        .Select(static item => JsonNode.Parse(new SerializerBuilder().JsonCompatible().Build().Serialize(item))!)
        .ToLookup(static item => (string)item["kind"]!);

    /// <summary>Returns the pods' HOCON file.</summary>
    public static string SettingsIn(ILookup<string, JsonNode> objects) =>
        Encoding.UTF8.GetString(Convert.FromBase64String((string)objects["Secret"].Single()["data"]!["node.conf"]!));

    public void Dispose()
    {
        while (_processes.TryPop(out var process))
            process.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    private ProcessLauncher Launcher(
        string[] line, IEnumerable<KeyValuePair<string, string>> variables, Action<ChildProcess, OutputLine>? onLine = null)
    {
        var start = new ProcessLauncher(line[0], line[1..]) { Folder = Folder, IsShortRun = true, OnLine = onLine };
        foreach (var inherited in start.Environment.Keys.Except(["PATH", "DOTNET_ROOT", "DOTNET_EnableWriteXorExecute"]).ToList())
            start.Environment.Remove(inherited);
        start.Environment["HOME"] = Folder;
        start.Environment["KUBECONFIG"] = Path.Combine(Folder, "kubeconfig");
        start.Environment["DOCKER_HOST"] = $"unix://{Folder}/no-engine.sock";
        foreach (var (name, value) in variables)
            start.Environment[name] = value;
        return start;
    }
}
