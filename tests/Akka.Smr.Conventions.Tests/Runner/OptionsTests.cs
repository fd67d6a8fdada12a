using RunAll;
using Xunit;

namespace Akka.Smr.Conventions.Tests.Runner;

public sealed class OptionsTests
{
    [Theory]
    [InlineData("--changed --all", "HEAD")]
    [InlineData("--changed main --all", "main")]
    public void Commit_of_the_changes_is_optional(string line, string commit)
    {
        var options = Options.Parse(line.Split(' '));
        Assert.Equal((commit, true), (options.ChangedSince, options.IncludesSlow));
    }

    [Theory]
    [InlineData("--slow", false)]
    [InlineData("--slow --all", true)]
    [InlineData("--all --slow", true)]
    public void Long_tests_run_only_with_all(string line, bool includesLong)
    {
        var options = Options.Parse(line.Split(' '));
        Assert.Equal((true, includesLong), (options.IncludesSlow, options.IncludesLong));
    }

    [Theory]
    [InlineData("--al", "--al is unknown")]
    [InlineData("-v q", "-v:VALUE")]
    [InlineData("--on arm", "one of icu, wine, qemu")]
    [InlineData("--on wine --all", "Omit --all")]
    [InlineData("--repeat", "needs a number")]
    [InlineData("--repeat 0", "at least 1")]
    [InlineData("Topics --changed", "Omit it or the names")]
    [InlineData("--lint --no-build", "Omit --lint or --no-build")]
    [InlineData("--no-build -all", "Omit it or --no-build")]
    public void Mistake_is_refused_with_its_remedy(string line, string remedy) =>
        Assert.Contains(remedy, Assert.Throws<UsageException>(() => Options.Parse(line.Split(' '))).Message, StringComparison.Ordinal);
}
