using System.Text;
using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Xunit;

namespace Akka.Smr.Tests.Settings;

/// <summary>Values are read in the forms in which people type and paste them.</summary>
public sealed class TypedValueTests
{
    [Theory]
    [InlineData("read = Local", "read = local")]
    [InlineData("bootstrap = JOIN", "bootstrap = join")]
    [InlineData("feed.trim-passed = True", "feed.trim-passed = on")]
    [InlineData("feed.trim-passed = yes", "feed.trim-passed = on")]
    [InlineData("feed.max-bytes = 500KB", "feed.max-bytes = 500000")]
    [InlineData("feed.max-bytes = 1.5 GiB", "feed.max-bytes = 1610612736")]
    [InlineData("feed.max-bytes = 64 mib", "feed.max-bytes = 67108864")]
    [InlineData("feed.max-age = \"30\u00a0d\"", "feed.max-age = 720 h")]
    [InlineData("feed.max-age = 2 Weeks", "feed.max-age = 14 d")]
    [InlineData("feed.max-age = 60000", "feed.max-age = 1 m")]
    [InlineData("feed.max-age = 0", "feed.max-age = 0 s")]
    [InlineData("request-timeout = \"00:00:30\"", "request-timeout = 30 s")]
    [InlineData("trim-records = \"\uFEFF7\"", "trim-records = 7")]
    [InlineData("members = \"a=akka.tcp://s@h:1, b=akka.tcp://s@h:2,\"", "members = [\"a=akka.tcp://s@h:1\", \"b=akka.tcp://s@h:2\"]")]
    [InlineData("members = [\"a=akka.tcp://s@h:1;b=akka.tcp://s@h:2\"]", "members = [\"a=akka.tcp://s@h:1\", \"b=akka.tcp://s@h:2\"]")]
    [InlineData("members = \"\"", "members = []")]
    public void A_common_variant_means_the_same_as_the_standard_form(string typed, string standard) =>
        Assert.True(Read(typed).IsSameAs(Read(standard)));

    [Theory]
    [InlineData("feed.max-age = 3 M", "is not a duration")]
    [InlineData("feed.max-age = -1 s", "is not a duration")]
    [InlineData("feed.max-age = 99999999999 d", "is not a duration")]
    [InlineData("feed.max-bytes = \"1,5 GiB\"", "is not a size")]
    [InlineData("feed.max-bytes = 16 EiB", "is not a size")]
    [InlineData("trim-records = 4294967297", "is not a whole number up to 2147483647")]
    [InlineData("role = [back]", "is not a string")]
    [InlineData("Request-TimeOut = 1 s", "The closest valid key is request-timeout.")]
    [InlineData("request-timeout = 5\u00a0s\nread = local", "has the unit \"s\" in place of a key")]
    public void An_ambiguous_or_oversized_value_is_refused(string line, string cause) =>
        Assert.Contains(cause, Assert.Throws<ConfigurationException>(() => Read(line)).Message);

    [Theory]
    [InlineData("feed.max-age", "30")]
    [InlineData("feed.max-age", "30\u00a0d")]
    [InlineData("sessions.expire-after", "59999")]
    public void A_retention_below_a_minute_without_a_unit_is_refused(string key, string value)
    {
        var error = Assert.Throws<ConfigurationException>(() => GroupSettings.Create("g", $"akka.smr.groups.g.{key} = {value}"));
        Assert.StartsWith($"akka.smr.groups.g.{key} = ", error.Message);
        Assert.Contains("has no unit", error.Message);
        Assert.Contains("no-break space", error.Message);
    }

    [Fact]
    public void Group_section_under_the_defaults_is_not_mistaken_for_a_unit()
    {
        var error = Assert.Throws<ConfigurationException>(() => GroupSettings.Create("g", "akka.smr.group.g.members = []"));
        Assert.Equal("akka.smr.group.g is not a known setting. The section for one name is akka.smr.groups.g.", error.Message);
    }

    [Fact]
    public void SmrConfig_reads_no_break_spaces_and_a_byte_order_mark_and_keeps_quoted_text()
    {
        var config = SmrConfig.Parse(
            "\uFEFF# a \" in a comment\nakka.smr.group {\n\u00a0feed.max-age = 30\u00a0d\nrole = \"a\\\"\u00a0b\"\n" +
            "state-machine = \"\"\"c\"\u00a0d\"\"\"\nfeed.max-bytes = 1\u202fGiB\n}");

        var settings = GroupSettings.Create("g", config);
        Assert.Equal((TimeSpan.FromDays(30), 1L << 30), (settings.Feed.MaxAge, settings.Feed.MaxBytes));
        Assert.Equal(("a\"\u00a0b", "c\"\u00a0d"), (settings.Role, settings.StateMachine));
    }

    [Theory]
    [InlineData("utf-8", "")]
    [InlineData("utf-8", "# comment\r\n")]
    [InlineData("utf-16", "")]
    public void File_with_a_byte_order_mark_is_read_like_one_without(string encoding, string comment)
    {
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "app.conf");
        var text = comment + "akka { smr.group { read = local, trim-records = 7 } }";
        File.WriteAllBytes(file, Encoding.GetEncoding(encoding).GetBytes($"\uFEFF{text}"));
        var expected = GroupSettings.Create("g", text);

        Assert.True(expected.IsSameAs(GroupSettings.Create("g", SmrConfig.Parse(File.ReadAllText(file)))));
        Assert.True(expected.IsSameAs(GroupSettings.Create("g", ConfigurationFactory.ParseString(File.ReadAllText(file)))));
        Assert.Equal(7, expected.TrimRecords);
    }

    [Fact]
    public void A_tilde_is_the_home_directory_of_a_backup()
    {
        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify);
        Assert.Equal(Path.Join(home, "bank.backup"), Read("restore-from = \"~/bank.backup\"").RestoreFrom);
        Assert.Equal("~bank.backup", Read("restore-from = \"~bank.backup\"").RestoreFrom);
    }

    [Fact]
    public void Data_that_an_earlier_version_stored_in_a_directory_named_tilde_is_still_found()
    {
        var path = $"~/{Guid.NewGuid():N}";
        Assert.Equal(Path.Join("home", path[2..]), ValueText.ExpandHome(path, "home"));

        var literal = Directory.CreateDirectory(Path.Join(Environment.CurrentDirectory, path));
        var expanded = ValueText.ExpandHome(path, "home");
        literal.Delete();
        literal.Parent!.Delete();
        Assert.Equal(path, expanded);
    }

    private static GroupSettings Read(string line) => GroupSettings.Create("g", $"akka.smr.groups.g {{\n{line}\n}}");
}
