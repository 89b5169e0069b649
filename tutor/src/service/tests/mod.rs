mod conversations;
mod homework;
mod own_situation;
