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
}
