using System.Diagnostics;
using System.Text.Json;

namespace RunAll;

/// <summary>Builds a part of the solution, and shows the output of the build.</summary>
internal static class Build
{
    private const string FilterFile = "artifacts/selected.slnf";
    private const int AllocationBudget = 768 << 20;

    /// <summary>Builds the projects with their references. Returns false if the build has failed.</summary>
    public static async Task<bool> Run(IEnumerable<Project> projects, Options options, Progress progress)
    {
        var filter = new { solution = new { path = $"../{Solution.FileName}", projects = projects.Select(static one => one.File) } };
        Directory.CreateDirectory(Path.GetDirectoryName(FilterFile)!);
        await File.WriteAllTextAsync(FilterFile, JsonSerializer.Serialize(filter));

        progress.Report(options.Lints ? "Building with the linters." : "Building.");
        using var build = Children.Start(new ProcessStartInfo(
            "dotnet",
            [
                "build", FilterFile, "-c", "Release", "-nodeReuse:false", "-p:ShouldUnsetParentConfigurationAndPlatform=false",
                $"-p:Lint={(options.Lints ? "true" : "false")}", $"-p:PrecompileAll={(options.IncludesSlow ? "true" : "false")}",
                .. options.Platform is { IsEmulated: true } ? ["-p:Precompile=false"] : Array.Empty<string>(),
                .. options.BuildArguments,
            ])
        {
            // The compiler allocates heavily, and needs throughput rather than short pauses or a small heap. It has one heap for each core.
            Environment =
            {
                ["DOTNET_gcConcurrent"] = "0",
                ["DOTNET_GCDynamicAdaptationMode"] = "0",
                ["DOTNET_GCgen0size"] = $"{AllocationBudget / Environment.ProcessorCount:x}",
                ["DOTNET_TC_CallCountThreshold"] = "400",
                ["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0",
            },
        });
        await Children.WaitForExit(build);
        progress.Report(build.ExitCode == 0 ? "The build has succeeded." : "The build has failed.");
        return build.ExitCode == 0;
    }
}
