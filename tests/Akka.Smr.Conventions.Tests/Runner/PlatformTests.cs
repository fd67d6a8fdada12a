using RunAll;
using Xunit;

namespace Akka.Smr.Conventions.Tests.Runner;

public sealed class PlatformTests
{
    [Fact]
    public void Lines_of_other_platforms_exclude_no_tests() => Assert.Equal(
        "&DisplayName!~A&DisplayName!~usesTls: True",
        Platform.Named("wine").ExclusionsIn(["# wine", "", "wine A", "qemu B", "wine  usesTls: True"]));

    /// <summary>A run would silently leave out a project that was renamed.</summary>
    [Fact]
    public void Platforms_name_only_existing_test_projects() => Assert.Empty(
        Platform.All.SelectMany(static one => one.ShortRun.Select(static part => part.Project).Concat(one.Projects ?? []))
            .Except(new Solution(Repository.Root).Projects.Where(static one => one.IsTest).Select(static one => one.Name)));

    /// <summary>A run would silently leave out a test that was renamed.</summary>
    [Fact]
    public void Short_runs_name_only_existing_tests()
    {
        var solution = new Solution(Repository.Root);
        Assert.Empty(
            from part in Platform.All.SelectMany(static one => one.ShortRun)
            from name in part.Filter.Replace("FullyQualifiedName~", "").Split(['|', '.'], StringSplitOptions.RemoveEmptyEntries)
            where !solution.TestProjectNamed(part.Project).Mentions(name)
            select $"{part.Project}: {name}");
    }
}
