// Builds and runs the tests, and ends with "N passed, N failed, N skipped". "--help" lists the options.
using RunAll;

if (args.Any(static argument => argument is "--help" or "-h"))
{
    Console.WriteLine(Options.Usage);
    return 0;
}

// The compiler and the build run for minutes at most, so profiling them costs more than it gains.
Environment.SetEnvironmentVariable("DOTNET_TieredPGO", "0");
Environment.SetEnvironmentVariable("DOTNET_EnableWriteXorExecute", "0");
Environment.SetEnvironmentVariable("DOTNET_CLI_UI_LANGUAGE", "en");

// The processes around a test host would spend half of their time on optimizing methods. The host's value is in tests.runsettings.
Environment.SetEnvironmentVariable("DOTNET_TC_CallCountThreshold", "4000");

// A test host at low priority can take minutes to start.
Environment.SetEnvironmentVariable("VSTEST_CONNECTION_TIMEOUT", "900");

using var termination = Children.KillOnTermination();
try
{
    var total = await Run(Options.Parse(args));
    Console.WriteLine(total);
    return total.Failed == 0 ? 0 : 1;
}
catch (UsageException error)
{
    Console.Error.WriteLine(error.Message);
    return 2;
}

static async Task<TestCounts> Run(Options options)
{
    var solution = new Solution(Environment.CurrentDirectory);
    var names = options.Names is [] ? options.Platform?.Projects : options.Names;
    var selected = options.ChangedSince is { } commit
        ? solution.AffectedBy(await ChangedFiles.Since(commit))
        : names is null ? solution.Projects : [.. names.Select(solution.TestProjectNamed).Distinct()];
    if (selected is [])
    {
        Console.WriteLine($"No file has changed since {options.ChangedSince}.");
        return default;
    }

    if (options.Platform is { } platform && await platform.Prepare(startsProcesses: true) is { } obstacle)
        throw new UsageException(obstacle);

    List<Project> tests = [.. selected.Where(static project => project.IsTest)];
    using var progress = new Progress();
    var isBuilt = !options.Builds || await Build.Run(options.BuildsOnlyTests ? tests : selected, options, progress);
    if (options.WaitsForInput)
        await Console.In.ReadToEndAsync();
    if (!isBuilt)
        return TestCounts.OneFailure;
    var results = await new Schedule(tests, options, progress).Run();

    // A terminal or a build server may keep only the end of the output.
    foreach (var line in results.SelectMany(static result => result.DescribeFailures()))
        Console.WriteLine(line);
    return results.Select(static result => result.Counts).Aggregate(default(TestCounts), TestCounts.Sum);
}
