using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Xunit;

namespace Akka.Smr.Tests.Settings;

/// <summary>Tests the entries of the static member list.</summary>
public sealed class MemberListTests
{
    [Theory]
    [InlineData("n1=akka.tcp://s@h:1", "n1", false, 0)]
    [InlineData(" n1 = akka.tcp://s@h:1 ", "n1", false, 0)]
    [InlineData("akka.tcp://s@h:1", "h:1", false, 0)]
    [InlineData("n1=akka.tcp://s@h:1 witness", "n1", true, 0)]
    [InlineData("n1=akka.tcp://s@h:1 Witness Priority=1", "n1", true, 1)]
    [InlineData("n1=akka.tcp://s@h:1  priority=3", "n1", false, 3)]
    [InlineData("akka.tcp://s@h:1 priority=2 witness", "h:1", true, 2)]
    public void Entry_is_parsed_into_name_address_witness_flag_and_priority(string line, string name, bool isWitness, int priority) =>
        Assert.Equal(
            new MemberAddress(name, "akka.tcp://s@h:1") { IsWitness = isWitness, Priority = priority }, MemberList.Parse(line, "members"));

    [Theory]
    [InlineData("priority=4")]
    [InlineData("priority=-1")]
    [InlineData("priority")]
    [InlineData("witnes")]
    [InlineData("n2=akka.tcp://s@h:2")]
    public void Invalid_option_after_the_address_is_refused_and_quoted(string word) =>
        Assert.Contains(
            $"\"{word}\" is not allowed after the address of n1",
            Assert.Throws<ConfigurationException>(() => MemberList.Parse($"n1=akka.tcp://s@h:1 {word}", "members")).Message);
}
