using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json.Nodes;
using Akka.Smr.Cluster.Tests;
using Xunit;
using Xunit.Abstractions;
using YamlDotNet.Serialization;

namespace Akka.Smr.Cli.Tests.Deployment;

/// <summary>A temporary folder and the programs that run in it. They never use the machine's Kubernetes or Docker configuration.</summary>
internal sealed class Workbench(ITestOutputHelper output) : IDisposable
{
    public const string RequiredValues = "--set toolImage=smr,tokenSecret=token,tlsSecret=tls";

    private readonly ConcurrentStack<Process> _processes = [];

    public static string Chart { get; } = Path.Combine(Tool.Root, "src", "charts", "akka-smr");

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
    public Process Start(string label, string[] line, IEnumerable<KeyValuePair<string, string>>? variables = null)
    {
        var process = Launch(line, variables ?? []);
        process.OutputDataReceived += (_, text) => output.WriteLine($"{label}: {text.Data}");
        process.ErrorDataReceived += (_, text) => output.WriteLine($"{label}: {text.Data}");
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;
    }

    /// <summary>Runs a command line whose arguments are separated by spaces. Further arguments may contain spaces.</summary>
    public async Task<(int Code, string Out, string Error)> Try(string line, params string[] more)
    {
        var process = Launch([.. line.Split(' '), .. more], []);
        var (text, error) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync().WaitAsync(Polling.DefaultTimeout);
        return (process.ExitCode, await text, await error);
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
    public Task<string> RenderText(string values) => Run($"helm template bank -n shop {RequiredValues}", Chart, "--set", values);

    /// <summary>Returns the rendered objects by their kind. All their values are strings.</summary>
    public async Task<ILookup<string, JsonNode>> Render(string values) => (await RenderText(values)).Split("\n---\n")
        .Select(new Deserializer().Deserialize<object?>).OfType<object>()
        .Select(static item => JsonNode.Parse(new SerializerBuilder().JsonCompatible().Build().Serialize(item))!)
        .ToLookup(static item => (string)item["kind"]!);

    public void Dispose()
    {
        while (_processes.TryPop(out var process))
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
        }

        Directory.Delete(Folder, recursive: true);
    }

    private Process Launch(string[] line, IEnumerable<KeyValuePair<string, string>> variables)
    {
        var start = new ProcessStartInfo(line[0], line[1..])
        {
            WorkingDirectory = Folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var inherited in start.Environment.Keys.Except(["PATH", "DOTNET_ROOT"]).ToList())
            start.Environment.Remove(inherited);
        start.Environment["HOME"] = Folder;
        start.Environment["KUBECONFIG"] = Path.Combine(Folder, "kubeconfig");
        start.Environment["DOCKER_HOST"] = $"unix://{Folder}/no-engine.sock";
        foreach (var (name, value) in variables)
            start.Environment[name] = value;
        var process = Process.Start(start.ForShortRun())!;
        _processes.Push(process);
        return process;
    }
}
