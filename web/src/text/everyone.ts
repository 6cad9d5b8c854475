/** The names that mention the whole room (engine/mentions.go). */
export const everyoneNames = ["room", "channel", "everyone", "all", "here"];
