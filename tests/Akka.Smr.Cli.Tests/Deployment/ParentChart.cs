using System.Text.Json.Nodes;

namespace Akka.Smr.Cli.Tests.Deployment;

/// <summary>The chart that <c>helm create shop</c> writes into a workbench's folder, with this project's chart as a dependency.</summary>
internal sealed class ParentChart(Workbench bench)
{
    /// <summary>Creates the chart. Each dependency has the required values, and further ones as the entries of a YAML flow map.</summary>
    public static async Task<ParentChart> Create(Workbench bench, params (string Alias, string Values)[] dependencies)
    {
        await bench.Run("helm create shop");
        var folder = Path.Combine(bench.Folder, "shop");
        Directory.CreateSymbolicLink(Path.Combine(folder, "charts", "akka-smr"), Workbench.Chart);
        var entries = dependencies.Select(static each =>
            $"{{ name: akka-smr, version: '*', alias: {each.Alias}, condition: {each.Alias}.enabled }}");
        await File.AppendAllLinesAsync(Path.Combine(folder, "Chart.yaml"), [$"dependencies: [{string.Join(", ", entries)}]"]);
        var values = dependencies.Select(static each =>
            $"{each.Alias}: {{ enabled: true, toolImage: smr, tokenSecret: token, tlsSecret: tls, server: {{ etcdClientsSecret: ca }}, "
            + $"{each.Values} }}");
        await File.AppendAllLinesAsync(Path.Combine(folder, "values.yaml"), values.Append("global: { team: a }"));
        return new ParentChart(bench);
    }

    /// <summary>Deletes those of the parent's own templates whose file names match a pattern.</summary>
    public void Remove(string pattern)
    {
        foreach (var file in Directory.GetFiles(Path.Combine(bench.Folder, "shop", "templates"), pattern, SearchOption.AllDirectories))
            File.Delete(file);
    }

    /// <summary>Renders a release in the namespace "shop" as Argo CD does, without access to a cluster.</summary>
    public async Task<ILookup<string, JsonNode>> Render(string release) =>
        Workbench.Parse(await bench.Run($"helm template {release} shop -n shop"));
}
