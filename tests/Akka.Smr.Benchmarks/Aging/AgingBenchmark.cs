using System.Globalization;

namespace Akka.Smr.Benchmarks.Aging;

/// <summary>Fills the templates and the server, and compares their costs at a tenth of the final size and at that size.</summary>
internal static class AgingBenchmark
{
    private const int OperationsBesideReaders = 100_000;

    public static async Task Run(string[] args)
    {
        var options = new Options(args, "loads", "scale", "members", "heap-mib", "folder", "log");
        var scale = double.Parse(options.Text("scale") ?? "1", CultureInfo.InvariantCulture);
        foreach (var name in options.Choices("loads", [.. AgingCase.All.Select(static one => one.Name)]))
        {
            try
            {
                await Compare(AgingCase.All.Single(one => one.Name == name), options, scale);
            }
            catch (Exception failure) when (failure is InvalidOperationException or TimeoutException)
            {
                Console.WriteLine($"{name}: FAILED: {failure.Message}");
                Environment.ExitCode = 1;
            }
        }
    }

    private static async Task Compare(AgingCase load, Options options, double scale)
    {
        var size = Math.Max(100, (int)(load.Size * scale));
        var operations = load.HasReaders ? Math.Max(100, (int)(OperationsBesideReaders * scale)) : size / 20;
        var (tenth, whole) = (await Measure(size / 10), await Measure(size));
        foreach (var (before, after) in tenth.Zip(whole))
        {
            if (after.MaxGrowth is { } limit && before.Value > 0 && after.Value / before.Value is var growth)
                Console.WriteLine($"{load.Name}: {after.Name} grew {growth:F2} times: {(growth <= limit ? "within" : "ABOVE")} {limit}");
        }

        async Task<List<AgingFigure>> Measure(int at)
        {
            using var cluster = new AgingCluster(load, options);
            return await new AgingRun(load, cluster, at, operations).Measure();
        }
    }
}
