namespace RunAll;

/// <summary>An environment for the quick tests other than the usual one: an emulator, ICU, or the newest Akka.NET.</summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="Projects">The test projects that run there by default; null for all.</param>
/// <param name="ShortRun">The tests that CI runs there, as a filter for each project.</param>
internal sealed record Platform(string Name, string[]? Projects, (string Project, string Filter)[] ShortRun)
{
    private const string Folder = "tests/emulators";

    public static Platform[] All { get; } =
    [
        new(
            "icu",
            Projects: null,
            [
                ("Akka.Smr.Tests", Matching(".Serialization.", ".StateMachines.", "HandlerCultureTests", "NodePlatformTests")),
                ("Akka.Smr.Corpus.Tests", ""),
            ]),
        new(
            "wine",
            Projects: null,
            [
                ("Akka.Persistence.Log.Tests", Matching("EmulatorTests", "LogJournalContractTests", "FileSnapshotStoreContractTests")),
                ("Akka.Smr.Tests", Matching("VolumeSpaceTests", "HandlerCultureTests", "NodePlatformTests")),
            ]),
        new("qemu", ["Akka.Persistence.Log.Tests", "Akka.Remote.Sockets.Tests", "Akka.Smr.Raft.Tests"], ShortRun: []),
        new(
            NewestAkka.Name,
            Projects: null,
            [
                ("Akka.Smr.TestKit.Tests", Matching(
                    "AkkaReleaseTests", ".LoopTests", "Nodes_that_leave_are_removed", "Group_survives_losing_its_leader")),
                ("Akka.Smr.Aggregates.Tests", Matching("Savings.Tests.", ".Regions.ClusterTests", "Singleton_of_a_downed_node")),
                ("Akka.Smr.Tests", Matching("Referenced_release_has_every_member", "Messages_and_replies_arrive_in_order")),
            ]),
    ];

    public bool IsEmulated => Name is "wine" or "qemu";

    /// <summary>The variables of <c>dotnet test</c>, which its test host inherits.</summary>
    public (string Name, string Value) Variable => Name switch
    {
        "icu" => ("DOTNET_SYSTEM_GLOBALIZATION_INVARIANT", "0"),
        NewestAkka.Name => NewestAkka.Variable,
        _ => ("SMR_EMULATOR", Name),
    };

    /// <summary>The last arguments of <c>dotnet test</c>. No dump can be taken of an emulated process.</summary>
    public string[] Arguments => IsEmulated
        ? ["--blame-hang-dump-type", "none", "--", $"RunConfiguration.DotNetHostPath={Path.GetFullPath($"{Folder}/testhost")}"]
        : [];

    public static Platform Named(string name) => Array.Find(All, platform => platform.Name == name) ?? throw new UsageException(
        $"--on needs one of {string.Join(", ", All.Select(static platform => platform.Name))}, but got \"{name}\".");

    /// <summary>Returns the filter that leaves out the tests in <c>Unsupported.txt</c>, to be appended to another.</summary>
    public string ExclusionsIn(IEnumerable<string> lines) => string.Concat(
        from line in lines
        let words = line.Split(' ', count: 2, StringSplitOptions.TrimEntries)
        where words is [var platform, _] && platform == Name
        select $"&DisplayName!~{words[1]}");

    /// <summary>
    /// Returns a run of those quick tests of a project that match a filter, which may be empty. With the newest Akka.NET, a filter also
    /// selects slow tests, because all simulations of clusters are slow.
    /// </summary>
    public TestRun RunOf(string project, string filter = "")
    {
        var quick = TestRun.Quick(project, round: 1);
        var selection = filter is "" ? quick.Filter : Name == NewestAkka.Name ? filter : $"({quick.Filter})&({filter})";
        var conditions = $"({selection}){ExclusionsIn(File.ReadLines($"{Folder}/Unsupported.txt"))}";
        return quick with { Name = $"{project}.{Name}", Filter = conditions, Platform = this };
    }

    /// <summary>Installs what the platform needs. Returns the reason why it is not available, or null.</summary>
    public async Task<string?> Prepare(bool startsProcesses)
    {
        if (Name == NewestAkka.Name)
            return await NewestAkka.Restore();
        if (!IsEmulated)
            return null;
        if (!OperatingSystem.IsLinux())
            return "The emulators need Linux.";
        var (exitCode, _, errors) = await Command.Run([$"{Folder}/prepare", Name, startsProcesses ? "--processes" : ""]);
        return exitCode == 0 ? null : errors.Trim();
    }

    private static string Matching(params string[] names) => string.Join('|', names.Select(static name => $"FullyQualifiedName~{name}"));
}
